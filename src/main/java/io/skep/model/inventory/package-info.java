/** What is on a node besides its tasks: volumes, directories, other containers and ports. */
@NullMarked
package io.skep.model.inventory;

import org.jspecify.annotations.NullMarked;
