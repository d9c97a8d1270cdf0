/** Logins for registries: those of Docker's configuration, and which one a node tries. */
@NullMarked
package io.skep.protocol.login;

import org.jspecify.annotations.NullMarked;
