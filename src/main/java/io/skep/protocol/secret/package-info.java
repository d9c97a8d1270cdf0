/** What the leader asks the drivers of secrets, and what they answer. */
@NullMarked
package io.skep.protocol.secret;

import org.jspecify.annotations.NullMarked;
