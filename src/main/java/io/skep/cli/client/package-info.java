/** The connection to the Skep daemon, and the arguments that many commands share. */
@NullMarked
package io.skep.cli.client;

import org.jspecify.annotations.NullMarked;
