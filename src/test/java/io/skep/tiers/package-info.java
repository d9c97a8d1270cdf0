/** Divides the tests into tiers, shares and jobs for {@code skep test}. */
@NullMarked
package io.skep.tiers;

import org.jspecify.annotations.NullMarked;
