internal import Admission
internal import KubeObject

/// For the writes that admission itself makes to the status of quotas.
struct NoAdmission: AdmissionSteps {
  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) {}
  func validate(_ object: JSONValue?, _ request: AdmissionRequest) {}
}
