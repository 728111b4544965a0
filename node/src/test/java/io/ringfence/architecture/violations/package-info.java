/** Classes that break the import rules on purpose, to show that each rule can fail. */
package io.ringfence.architecture.violations;
