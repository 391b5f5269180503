/** Access to members of JRaft that are not public, to work around its defects. */
@NullMarked
package com.alipay.sofa.jraft.core;

import org.jspecify.annotations.NullMarked;
