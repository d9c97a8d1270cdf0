/** Which nodes may join and connect, and the certificates that they get. */
@NullMarked
package io.skep.membership.admission;

import org.jspecify.annotations.NullMarked;
