/** Reads Compose files with Docker's own tools, and the secrets and configs that they name. */
@NullMarked
package io.skep.cli.compose;

import org.jspecify.annotations.NullMarked;
