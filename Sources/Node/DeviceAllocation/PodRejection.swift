/// Why a pod cannot have its CPUs or devices, in the words that upstream puts into its status.
package struct PodRejection: Equatable, Sendable {
  package enum Reason: String, Sendable {
    case unexpected = "UnexpectedAdmissionError"
    case partialCores = "SMTAlignmentError"
    case misaligned = "TopologyAffinityError"
  }

  static let misaligned = Self(
    reason: .misaligned, message: "Resources cannot be allocated with Topology locality")

  package let reason: Reason
  package let message: String

  package static func unexpected(_ cause: String) -> Self {
    Self(reason: .unexpected, message: "Allocate failed due to \(cause), which is unexpected")
  }

  static func partialCores(_ cause: String) -> Self {
    Self(reason: .partialCores, message: "SMT Alignment Error: \(cause)")
  }
}
