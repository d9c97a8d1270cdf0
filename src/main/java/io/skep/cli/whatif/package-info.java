/** {@code skep what-if}, which simulates a past period with other nodes or service specs. */
@NullMarked
package io.skep.cli.whatif;

import org.jspecify.annotations.NullMarked;
