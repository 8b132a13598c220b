// Imports a module by its `blob:` URL. Deno refuses that to a module in node_modules, where the npm package is, so a
// module without a file does it.

const importer = "data:text/javascript,export default (url) => import(url)";

export async function importBlob(url: string): Promise<{ default?: unknown }> {
  return await (await import(importer)).default(url);
}
