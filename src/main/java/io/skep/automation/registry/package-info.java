/** Asks registries for the digests of tags, without spending their quota of pulls. */
@NullMarked
package io.skep.automation.registry;

import org.jspecify.annotations.NullMarked;
