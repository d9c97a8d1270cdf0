/** The route that sends a backup. */
@NullMarked
package io.skep.api.backup;

import org.jspecify.annotations.NullMarked;
