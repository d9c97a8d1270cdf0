/** What serves the audit trail: the history of events, its proof, its copies, and its retention. */
@NullMarked
package io.skep.audit;

import org.jspecify.annotations.NullMarked;
