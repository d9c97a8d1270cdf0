/** Pure logic that decides how an image that is in no registry is copied from node to node. */
@NullMarked
package io.skep.orchestrator.image;

import org.jspecify.annotations.NullMarked;
