/** Keeps a node's records of requests until the leader has written them to the log. */
@NullMarked
package io.skep.audit.record;

import org.jspecify.annotations.NullMarked;
