// Starts the real etcd, API server, scheduler and controllers, and gives them three nodes and some volumes. The ports are
// fixed, since the network belongs to the rig alone.

import { generateKeyPairSync } from "node:crypto";
import type { Node, PersistentVolume } from "kubernetes-types/core";
import { eventually } from "../eventually.ts";
import { onHost } from "../guest/host.ts";
import { Api, apiUrl } from "./api.ts";
import { startLogged } from "./host.ts";

export const nodeNames = ["n1", "n2", "n3"];

const certificateFile = "certificates/apiserver.crt";
const client = "--kubeconfig kubeconfig --leader-elect=false --secure-port 0";

// The stand-in for the kubelet sends no heartbeats, so nothing may taint a node or watch its health.
const apiServer = `kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates
  --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none
  --token-auth-file tokens --service-cluster-ip-range 10.96.0.0/24 --service-account-issuer rig
  --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
  --disable-admission-plugins TaintNodesByCondition`;
const controllers = `kube-controller-manager ${client} --flex-volume-plugin-dir flex
  --pvclaimbinder-sync-period 1s --kube-api-qps 200 --controllers ${[
  "statefulset,disruption,garbagecollector,persistentvolume-binder,pvc-protection",
  "serviceaccount,root-ca-cert-publisher",
]}`;

function serve(line: string): void {
  const command = line.split(/\s+/);
  startLogged(`logs/${command[0]}`, command);
}

function writeCredentials(token: string): void {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  Deno.writeTextFileSync("accounts.key", `${privateKey.export({ type: "pkcs8", format: "pem" })}`);
  Deno.writeTextFileSync("tokens", `${token},admin,admin,system:masters\n`);
  const cluster = { "server": apiUrl, "certificate-authority": certificateFile };
  const config = {
    "current-context": "rig",
    "contexts": [{ name: "rig", context: { cluster: "rig", user: "rig" } }],
    "clusters": [{ name: "rig", cluster }],
    "users": [{ name: "rig", user: { token } }],
  };
  Deno.writeTextFileSync("kubeconfig", JSON.stringify(config));
}

const nodeOf = (name: string): Node => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name, labels: { "kubernetes.io/hostname": name } },
  status: {
    capacity: { cpu: "4", memory: "8Gi", pods: "110" },
    conditions: [{ type: "Ready", status: "True" }],
  },
});

const volumeOf = (name: string): PersistentVolume => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name },
  spec: {
    capacity: { storage: "99Gi" },
    accessModes: ["ReadWriteOnce"],
    csi: { driver: "none", volumeHandle: name },
  },
});

/** Waits until kubectl finds an object. */
function appears(object: string): Promise<string> {
  const find = () => onHost(`kubectl get ${object}`).catch(() => undefined);
  return eventually(`the cluster has the ${object}`, find, 120_000);
}

export async function startControlPlane(): Promise<Api> {
  const token = crypto.randomUUID();
  writeCredentials(token);
  serve("etcd --data-dir etcd --unsafe-no-fsync");
  serve(apiServer);
  await appears("namespace default");
  serve(`kube-scheduler ${client}`);
  serve(controllers);
  const volumes = Array.from({ length: 8 }, (_, number) => volumeOf(`v${number}`));
  const list = { apiVersion: "v1", kind: "List", items: [...nodeNames.map(nodeOf), ...volumes] };
  await onHost('kubectl create -f - <<<"$LIST"', { LIST: JSON.stringify(list) });
  await appears("serviceaccount default");
  return new Api({ certificate: Deno.readTextFileSync(certificateFile), token });
}
