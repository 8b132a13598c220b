// The activity fails until the test has written the file `released`.

export default { poll: () => Deno.stat("released").then(() => null) };
