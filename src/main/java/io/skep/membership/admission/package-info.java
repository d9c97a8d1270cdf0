/** Decides which nodes may join and connect, and issues their certificates. */
@NullMarked
package io.skep.membership.admission;

import org.jspecify.annotations.NullMarked;
