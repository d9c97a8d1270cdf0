/** Finds the addresses of managers. They are only hints: trust is based on certificates. */
@NullMarked
package io.skep.membership.discovery;

import org.jspecify.annotations.NullMarked;
