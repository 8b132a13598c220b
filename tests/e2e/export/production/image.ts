// Carries out a Dockerfile in a folder. This machine stands for the base image, and the user exists already.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { dirname, join, relative } from "@std/path";
import { buildContext } from "../../../../cli/export/build_context.ts";
import { fine, ownFolder, user } from "./processes.ts";

export interface Image {
  readonly root: string;
  workdir: string;
  entrypoint: string[];
  readonly env: Record<string, string>;
}

export async function buildImage(project: string, root: string): Promise<Image> {
  const home = ownFolder(join(ownFolder(root), "home"));
  const image: Image = { root, workdir: "/", entrypoint: [], env: { HOME: "/home" } };
  const context = buildContext(project);
  let isRoot = true;
  const text = Deno.readTextFileSync(join(project, "Dockerfile"));
  for (const [, step, rest = ""] of text.matchAll(/^(\w+) (.*)/gm)) {
    const cwd = join(root, image.workdir);
    if (step === "USER") isRoot = !(Number(rest) > 0);
    else if (step === "WORKDIR") image.workdir = rest;
    else if (step === "ENTRYPOINT") image.entrypoint = JSON.parse(rest);
    else if (step === "ENV") Object.assign(image.env, Object.fromEntries([rest.split("=")]));
    else if (step === "RUN" && isRoot) {
      assertMatch(rest, /^useradd [^&]* && install -d -o \d+( \/\w+)+$/);
      for (const [folder] of rest.matchAll(/\/\w+/g)) ownFolder(join(root, folder));
    } else if (step === "RUN") {
      const env = { HOME: home, npm_config_cache: join(home, ".npm"), npm_config_audit: "false" };
      await fine(["sh", "-c", rest], { cwd, env });
    } else if (step === "COPY") {
      const words = rest.split(" ");
      for (const source of words.slice(1, -1)) {
        const files = context.filter((file) => !relative(source, file).startsWith(".."));
        assert(files.length > 0, `the context has ${source}`);
        for (const file of files) {
          const target = join(cwd, words.at(-1) ?? "", relative(source, file) || file);
          ownFolder(dirname(target));
          Deno.copyFileSync(join(project, file), target);
          Deno.chownSync(target, user, null);
        }
      }
    } else assertMatch(`${step}`, /^(FROM|LABEL)$/);
  }
  assertEquals(isRoot, false);
  return image;
}
