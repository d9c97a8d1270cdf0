/**
 * Tamper proofs for the event log: an RFC 9162 Merkle tree over the events, in the C2SP formats
 * that transparency log verifiers read. Needs no running swarm, so {@code skep verify} works
 * offline.
 */
@NullMarked
package io.skep.audit.proof;

import org.jspecify.annotations.NullMarked;
