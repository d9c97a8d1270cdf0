/** The commands that deploy whole stacks. */
@NullMarked
package io.skep.cli.deploy;

import org.jspecify.annotations.NullMarked;
