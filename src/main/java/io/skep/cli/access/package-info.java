/** Commands for users, roles and their connections. */
@NullMarked
package io.skep.cli.access;

import org.jspecify.annotations.NullMarked;
