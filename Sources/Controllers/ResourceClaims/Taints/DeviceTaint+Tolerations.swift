internal import KubeTypes

extension DeviceTaint {
  /// `None`, and any effect that a later version adds, does nothing.
  var preventsAllocation: Bool { effect == "NoSchedule" || effect == "NoExecute" }

  func isTolerated(by toleration: DeviceToleration) -> Bool {
    ["", effect].contains(toleration.effect) && ["", key].contains(toleration.key)
      && (toleration.operator == "Exists" || toleration.value == value)
  }
}
