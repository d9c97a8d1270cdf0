/** Jackson annotations and mappers for the JSON of Docker's API and of stored files. */
@NullMarked
package io.skep.model.json;

import org.jspecify.annotations.NullMarked;
