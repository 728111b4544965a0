/** Classes that violate the import rules on purpose, to show that each check can fail. */
package io.ringfence.architecture.violations;
