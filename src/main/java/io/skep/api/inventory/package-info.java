/** Queries the nodes for their volumes, directories, containers, ports and images. */
@NullMarked
package io.skep.api.inventory;

import org.jspecify.annotations.NullMarked;
