/** Starts and connects the parts of a manager. */
@NullMarked
package io.skep.daemon.manager;

import org.jspecify.annotations.NullMarked;
