/**
 * Access to members of JRaft that are not public, to work around its defects. The package is not
 * null-marked, because that would also apply to JRaft's classes.
 */
package com.alipay.sofa.jraft.core;
