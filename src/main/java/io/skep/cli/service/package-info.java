/** Commands that plan, explain, move and roll back services. */
@NullMarked
package io.skep.cli.service;

import org.jspecify.annotations.NullMarked;
