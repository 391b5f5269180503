// Generates lib/protos.json from the protocol files. See clients/generate.

import { writeFileSync } from 'node:fs';
import protobuf from 'protobufjs';

const root = new protobuf.Root();
const protos = new URL('../../protos/src/main/protobuf/', import.meta.url).pathname;
root.resolvePath = (origin, target) =>
  target === 'details.proto' || target.startsWith('google/')
    ? protobuf.util.path.resolve(new URL('../', import.meta.url).pathname, target)
    : protos + target;
root.loadSync(['vez/v1/service.proto', 'vez/v1/settings.proto', 'details.proto']);
writeFileSync(new URL('lib/protos.json', import.meta.url), `${JSON.stringify(root.toJSON(), null, 1)}\n`);
