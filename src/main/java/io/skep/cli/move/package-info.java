/** The commands that move local volumes between nodes. */
@NullMarked
package io.skep.cli.move;

import org.jspecify.annotations.NullMarked;
