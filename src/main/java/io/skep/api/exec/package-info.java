/** Lets clients of a manager reach the containers of tasks on all nodes. */
@NullMarked
package io.skep.api.exec;

import org.jspecify.annotations.NullMarked;
