// gitea URL USER PASSWORD: a day's work with Gitea's SDK. Prints the result of each step.
package main

import (
	"fmt"
	"os"

	"code.gitea.io/sdk/gitea"
)

func must[T any](value T, _ *gitea.Response, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func done(response *gitea.Response, err error) int {
	return must(response, nil, err).StatusCode
}

func main() {
	const repo = "notes"
	user, closed := os.Args[2], gitea.StateClosed
	c, err := gitea.NewClient(os.Args[1], gitea.SetBasicAuth(user, os.Args[3]))
	must(c, nil, err)
	fmt.Println(must(c.GetMyUserInfo()).UserName)
	fmt.Println(must(c.CreateRepo(gitea.CreateRepoOption{Name: repo, AutoInit: true, Readme: "Default"})).FullName)
	fmt.Println(must(c.EditRepo(user, repo, gitea.EditRepoOption{Description: gitea.OptionalString("Notes")})).Description)
	fmt.Println(len(must(c.ListMyRepos(gitea.ListReposOptions{}))))
	fmt.Println(must(c.CreateFile(user, repo, "docs/a.txt", gitea.CreateFileOptions{Content: "aGVsbG8="})).Content.SHA)
	fmt.Println(string(must(c.GetFile(user, repo, "main", "docs/a.txt"))))
	fmt.Println(must(c.GetContents(user, repo, "main", "README.md")).Name)
	fmt.Println(must(c.GetRepoBranch(user, repo, "main")).Name)
	label := must(c.CreateLabel(user, repo, gitea.CreateLabelOption{Name: "bug", Color: "#ff0000"}))
	fmt.Println(label.Name)
	fmt.Println(must(c.CreateMilestone(user, repo, gitea.CreateMilestoneOption{Title: "first"})).State)
	fmt.Println(must(c.CreateIssue(user, repo, gitea.CreateIssueOption{Title: "A typing error"})).Index)
	fmt.Println(len(must(c.AddIssueLabels(user, repo, 1, gitea.IssueLabelsOption{Labels: []int64{label.ID}}))))
	fmt.Println(must(c.CreateIssueComment(user, repo, 1, gitea.CreateIssueCommentOption{Body: "Seen"})).Body)
	fmt.Println(len(must(c.ListRepoIssues(user, repo, gitea.ListIssueOption{}))))
	fmt.Println(must(c.EditIssue(user, repo, 1, gitea.EditIssueOption{State: &closed})).State)
	fmt.Println(must(c.CreateOrg(gitea.CreateOrgOption{Name: "team"})).Visibility)
	fmt.Println(done(c.DeleteOrg("team")))
	fmt.Println(done(c.DeleteRepo(user, repo)))
}
