/** Previews and confirmation prompts before a command changes something. */
@NullMarked
package io.skep.cli.consent;

import org.jspecify.annotations.NullMarked;
