enum RangeStream {
  static let routes: [Route] = []
}
