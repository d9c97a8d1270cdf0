/** {@code skep logs}: the output of the containers of stacks and services. */
@NullMarked
package io.skep.cli.logs;

import org.jspecify.annotations.NullMarked;
