# Turns the bodies into sections, and prints the requests that remain. Its input has a line with the status
# of each request that was sent. If the client failed, the last of them is incomplete.
# A list gets its exit code only with its last page.

# Puts the names of the questions that are asked again into `again`. After a timeout, these are the later ones, if the
# server works. One answer does not show that.
function chooseRepeats(   n) {
  if (retries == 0 || (failed && (failed != timedOut || answered < 2))) return
  for (n = 1; n <= requests; n++) {
    if (status[n] == 429) isBusy = 1
    if (status[n] == 429 || (failed && n > answered)) again[asked[n * 3 - 2]] = 1
  }
  if (failed) delete again[asked[answered * 3 + 1]]
}
function fail(out, code, why) { exits[out] = code; print why > (out ".error") }
function refused(out, code) { fail(out, 22, "curl: (22) The requested URL returned error: " code) }
BEGIN {
  while ((getline line) > 0) status[++answered] = line
  while ((getline line < failure) > 0) if (complaint !~ /^curl: /) complaint = line
  if (failed) answered--
  requests = split(ENVIRON["asked"], asked, " ") / 3
  chooseRepeats()
  for (n = 1; n <= requests; n++) {
    name = asked[n * 3 - 2]; form = asked[n * 3 - 1]; url = asked[n * 3]; out = d "/" name; body = out "." n
    if (name in again) { print name, form, url; continue }
    if (!(out in exits)) exits[out] = 0
    if (n > answered) fail(out, failed ? failed : 1, complaint)
    else if (status[n] == 410 && retries > 0 && sub(/[?&]continue=.*/, "", url)) {
      # The token has expired, so the list starts again.
      printf "" > out; delete exits[out]; isBusy = 1; print name, form, url
    }
    else if (status[n] != 200) refused(out, status[n])
    else {
      if (!rows(body, form, out)) { fail(out, 1, "the API server sent an incomplete list"); continue }
      printf "" > body
      print encoded(head["resourceVersion"]) > (out ".version")
      if (head["continue"] == "") continue
      delete exits[out]
      sub(/[?&]continue=.*/, "", url)
      print name, form, url (url ~ /[?]/ ? "&" : "?") "continue=" encoded(head["continue"])
    }
  }
  for (out in exits) print exits[out] > (out ".exit")
  if (isBusy) exit busyExit
}
