// Reports breaking changes of the type declarations: `compatibility.mjs OLD_FOLDER NEW_FOLDER`. See dist/tools/compatibility.
//
// It compares syntax, because TypeScript's assignability overlooks a removed option or a narrowed method parameter. The
// only changes that pass are new declarations, overloads, members, optional parameters and string literals in unions.
// buf checks the source of admin.d.ts.

import { readFileSync } from 'node:fs';
import ts from 'typescript';

/** Interfaces that only the client creates, so that a new member need not be optional. */
const OUTPUTS = [
  'Admin',
  'Batch',
  'Broker',
  'Consumer',
  'HandlerResult',
  'Job',
  'JobType',
  'OutboxRow',
  'Outcome',
  'Published',
  'Status',
];

/** Returns the children whose order does not matter. */
const membersOf = (node) =>
  node.statements ??
  node.members ??
  (ts.isUnionTypeNode(node) ? node.types : ts.isNamedImports(node) ? node.elements : []);

const otherChildrenOf = (node) => {
  const children = [];
  ts.forEachChild(node, (child) => void children.push(child));
  return children.filter((child) => !membersOf(node).includes(child) && !ts.isParameter(child));
};

const mayAdd = (node) => {
  if (ts.isUnionTypeNode(node.parent)) {
    return ts.isLiteralTypeNode(node) && ts.isStringLiteral(node.literal);
  }
  if (ts.isParameter(node)) {
    return Boolean(node.questionToken ?? node.dotDotDotToken);
  }
  const isInterface = ts.isInterfaceDeclaration(node.parent) || ts.isTypeLiteralNode(node.parent);
  return !isInterface || Boolean(node.questionToken) || OUTPUTS.includes(node.parent.name?.text);
};

const lostMembers = (old, now) =>
  membersOf(old).filter((member) => !membersOf(now).some((each) => keeps(member, each)));

const startsWith = (old, now) => old.every((child, index) => now[index] && keeps(child, now[index]));

/** Whether the node `now` equals `old`, apart from additions. */
const keeps = (old, now) =>
  old.kind === now.kind &&
  old.text === now.text &&
  old.operator === now.operator &&
  otherChildrenOf(old).length === otherChildrenOf(now).length &&
  startsWith(otherChildrenOf(old), otherChildrenOf(now)) &&
  startsWith(old.parameters ?? [], now.parameters) &&
  (now.parameters ?? []).slice(old.parameters?.length).every(mayAdd) &&
  lostMembers(old, now).length === 0 &&
  membersOf(now).every((member) => mayAdd(member) || membersOf(old).some((each) => keeps(each, member)));

for (const file of ['index.d.ts', 'testing.d.ts']) {
  const [old, now] = process.argv
    .slice(2)
    .map((folder) =>
      ts.createSourceFile(file, readFileSync(`${folder}/${file}`, 'utf8'), ts.ScriptTarget.Latest, true),
    );
  for (const lost of lostMembers(old, now)) {
    console.error(`${file}: ${lost.name?.text ?? lost.getText()} was removed or changed incompatibly`);
    process.exitCode = 1;
  }
}
