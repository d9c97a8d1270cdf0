/** Routes that explain why a task is pending, or why a network connection fails. */
@NullMarked
package io.skep.api.explain;

import org.jspecify.annotations.NullMarked;
