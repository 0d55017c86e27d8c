internal import CEL

extension Arguments {
  func addWork(_ steps: Int) throws(EvaluationError) {
    if steps > 20_000_000 { throw .costLimit }
  }

  func equal(_ one: CELValue, _ other: CELValue) throws(EvaluationError) -> Bool { try one.equals(other) }
}
