/** The routes that a manager serves to other nodes on its control port. */
@NullMarked
package io.skep.api.control;

import org.jspecify.annotations.NullMarked;
