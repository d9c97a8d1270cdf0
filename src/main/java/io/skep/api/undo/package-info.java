/** The API that plans how to undo the changes of earlier requests. */
@NullMarked
package io.skep.api.undo;

import org.jspecify.annotations.NullMarked;
