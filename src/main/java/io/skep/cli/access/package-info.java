/** The commands that manage access control and point a user's docker command at Skep. */
@NullMarked
package io.skep.cli.access;

import org.jspecify.annotations.NullMarked;
