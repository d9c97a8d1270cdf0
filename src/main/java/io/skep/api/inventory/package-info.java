/** Asks the nodes for their volumes, directories, containers and ports. */
@NullMarked
package io.skep.api.inventory;

import org.jspecify.annotations.NullMarked;
