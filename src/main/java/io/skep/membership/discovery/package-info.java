/** Finds the addresses of managers. They are only hints: certificates decide whom a node trusts. */
@NullMarked
package io.skep.membership.discovery;

import org.jspecify.annotations.NullMarked;
