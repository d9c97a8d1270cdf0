/** Buffers a node's audit records of API requests until the leader has logged them. */
@NullMarked
package io.skep.audit.record;

import org.jspecify.annotations.NullMarked;
