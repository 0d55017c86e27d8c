/// How much of a long task the store does before others get their turn.
package struct StepSizes: Sendable {
  /// For ranges, past changes and hashes.
  package var read = PageBudget.page
  package var checkRecords = 1024
  package var defragmentationRecords = 16_384

  package init() {}
}
