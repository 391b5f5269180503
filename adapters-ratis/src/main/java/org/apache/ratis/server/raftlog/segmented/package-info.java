/**
 * Access to package-private parts of Ratis's log; see {@code docs/internals/consensus.md}. Not
 * null-marked, because the classes of Ratis in this package are not.
 */
package org.apache.ratis.server.raftlog.segmented;
