/**
 * Proves what the log of events holds: a Merkle tree over the events, as in RFC 9162, in the
 * formats of C2SP that existing verifiers read. Pure, and used without a swarm by {@code skep
 * verify}.
 */
@NullMarked
package io.skep.audit.proof;

import org.jspecify.annotations.NullMarked;
