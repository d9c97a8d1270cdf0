/** Writes the audit trail to plain tables in Cassandra; runs on the leader. */
@NullMarked
package io.skep.audit.trail;

import org.jspecify.annotations.NullMarked;
