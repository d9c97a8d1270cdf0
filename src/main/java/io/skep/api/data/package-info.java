/** The routes that list and repair local volumes, and the gates of this host's socket. */
@NullMarked
package io.skep.api.data;

import org.jspecify.annotations.NullMarked;
