'use strict';

const { optionalDependencies } = require('./package.json');

/** Returns the path of the program `vez`. Throws if the package for this platform is not installed. */
exports.command = () => {
  const name = `vez-server-${process.platform}-${process.arch}`;
  try {
    return require.resolve(`${name}/home/bin/vez`);
  } catch (cause) {
    throw new Error(
      name in optionalDependencies
        ? `The package ${name} is missing. Install vez-server with its optional dependencies. They need glibc on Linux, ` +
          'so use the container image of Vez on Alpine'
        : `Vez does not run on ${process.platform}-${process.arch}. Use its container image, or WSL on Windows`,
      { cause },
    );
  }
};
