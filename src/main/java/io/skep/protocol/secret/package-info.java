/** The leader's requests to secret drivers (Docker plugins), and their responses. */
@NullMarked
package io.skep.protocol.secret;

import org.jspecify.annotations.NullMarked;
