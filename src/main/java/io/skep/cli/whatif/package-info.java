/** The command that replays the past with changes. */
@NullMarked
package io.skep.cli.whatif;

import org.jspecify.annotations.NullMarked;
