/** Access to package-private parts of the Ratis server; see {@code docs/internals/consensus.md}. */
@org.jspecify.annotations.NullMarked
package org.apache.ratis.server.impl;
