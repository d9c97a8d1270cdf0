/** Records client requests in the audit log; see {@code docs/reference/history.md}. */
@NullMarked
package io.skep.api.record;

import org.jspecify.annotations.NullMarked;
