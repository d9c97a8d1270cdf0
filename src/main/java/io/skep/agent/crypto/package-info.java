/** Encryption and hashing of bulk data, at native speed even without the optimizing compiler. */
@NullMarked
package io.skep.agent.crypto;

import org.jspecify.annotations.NullMarked;
