/** Who may use the API, and who has entered which container. */
@NullMarked
package io.skep.entity.access;

import org.jspecify.annotations.NullMarked;
