/** The {@code skep data} commands, which list, move, restore and repair local volumes. */
@NullMarked
package io.skep.cli.move;

import org.jspecify.annotations.NullMarked;
