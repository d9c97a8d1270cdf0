/** Looks up the digests of image tags in registries, without using up their pull quota. */
@NullMarked
package io.skep.automation.registry;

import org.jspecify.annotations.NullMarked;
