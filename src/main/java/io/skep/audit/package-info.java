/** The audit trail: event history, tamper proofs, external copies of the log, and retention. */
@NullMarked
package io.skep.audit;

import org.jspecify.annotations.NullMarked;
